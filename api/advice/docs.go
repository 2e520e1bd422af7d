package advice

// Docs is the URL of the documentation. A message appends the file name of a page and an optional anchor, such as
// "use/disaster.md#fail-over". It prints a URL because somebody who has installed a release doesn't have the
// repository.
const Docs = "https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/"
