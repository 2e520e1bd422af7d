"""Hooks of MkDocs that show the pages of docs/ as GitHub does, and check their links.

The Markdown parser of MkDocs does not follow CommonMark: it breaks code blocks in numbered lists, and fences with words
after the language. So markdown-it renders the pages. MkDocs runs in strict mode, where each warning fails the build.
"""

import functools
import html
import json
import logging
import re
import shutil
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pygments
from markdown_it import MarkdownIt
from markdown_it.token import Token
from mkdocs.structure.toc import get_toc
from pygments.formatters import HtmlFormatter
from pygments.lexers import TextLexer, get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
INDEX = "README.md"
# Links to these pages lead to GitHub.
FOR_DEVELOPERS = ("decisions/", "design.md")
# The search prefers this page, because its readers have no time.
URGENT = "use/disaster.md"

log = logging.getLogger("mkdocs.hooks")
parser = MarkdownIt("commonmark").enable(["table", "strikethrough"])


def on_config(config):
    """Builds the navigation from the index: each heading is a section, and each list item starts with a page."""
    config["nav"] = [{"Home": INDEX}]
    section = []
    for line in (DOCS / INDEX).read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            section = []
            config["nav"].append({line.removeprefix("## "): section})
        elif item := re.match(r"\* \[([^]]+)\]\(([\w/-]+\.md)\)", line):
            section.append({item[1]: item[2]})
    config["nav"] = [entry for entry in config["nav"] if all(entry.values())]
    return config


def on_files(files, config):
    """Removes the tests and the pages for developers from the site."""
    for file in list(files):
        if file.src_uri.endswith(".go") or file.src_uri.startswith(FOR_DEVELOPERS):
            files.remove(file)
    return files


def on_nav(nav, config, files):
    """Reports the pages that the navigation does not have."""
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed:
            log.warning("docs/%s is not in the navigation: add an item for it to docs/%s", file.src_uri, INDEX)
    return nav


def on_page_markdown(markdown, page, config, files):
    """Hides the text from the parser of MkDocs."""
    return ""


def on_page_content(content, page, config, files):
    """Returns the HTML of a page, and sets its table of contents."""
    tokens = with_tabs(parse(DOCS / page.file.src_uri))
    for token in tokens:
        for child in token.children or []:
            attribute = {"link_open": "href", "image": "src"}.get(child.type)
            if attribute:
                child.attrSet(attribute, resolve(child.attrGet(attribute), page, config, files))
    page.toc = get_toc(table_of_contents(tokens))
    source = repository_url(config, DOCS / page.file.src_uri)
    return with_warnings(parser.renderer.render(tokens, parser.options, {"source": source}))


def on_post_build(config):
    """Adds the icon of the chart, which is also that of the site, and the weights for the search."""
    site = Path(config["site_dir"])
    shutil.copy(ROOT / "manifests/chart/icon.svg", site)
    index_file = site / "search/search_index.json"
    index = json.loads(index_file.read_text(encoding="utf-8"))
    for entry in index["docs"]:
        if entry["location"] == URGENT.replace(".md", ".html"):
            entry["boost"] = 3
    index_file.write_text(json.dumps(index), encoding="utf-8")


def with_warnings(text):
    """Returns the HTML with the theme's warning box in place of each quotation that GitHub shows as a warning."""
    box = r'<div class="admonition warning"><p class="admonition-title">Warning</p><p>\1</div>'
    return re.sub(r"<blockquote>\s*<p>\[!WARNING\](.*?)</blockquote>", box, text, flags=re.DOTALL)


def with_tabs(tokens):
    """Returns the tokens with a tab for each heading between the comments "tabs" and "end of tabs"."""

    def markup(text):
        return Token("html_block", "", 0, content=text)

    result, start, titles = [], None, []
    remaining = iter(tokens)
    for token in remaining:
        if token.content.strip() == "<!-- tabs -->":
            start, titles = token, []
        elif start and token.type == "heading_open":
            title, _ = next(remaining), next(remaining)
            token = markup(("</div>" if titles else "") + '<div class="tabbed-block">')
            titles.append(html.escape(title.content))
        elif token.content.strip() == "<!-- end of tabs -->":
            name = f"tabs-{len(result)}"
            inputs = labels = ""
            for i, title in enumerate(titles):
                inputs += f'<input type="radio" name="{name}" id="{name}-{i}"{"" if i else " checked"}>'
                labels += f'<label for="{name}-{i}">{title}</label>'
            start.content = (
                f'<div class="tabbed-set tabbed-alternate">{inputs}'
                f'<div class="tabbed-labels">{labels}</div><div class="tabbed-content">'
            )
            start, token = None, markup("</div></div></div>")
        result.append(token)
    return result


def parse(path):
    """Returns the tokens of a Markdown file. Headings have the anchors that GitHub gives them."""
    tokens = parser.parse(path.read_text(encoding="utf-8"))
    used = set()
    for heading, title in headings(tokens):
        plain = re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
        anchor, repeats = plain, 0
        while anchor in used:
            repeats += 1
            anchor = f"{plain}-{repeats}"
        used.add(anchor)
        heading.attrSet("id", anchor)
    return tokens


def headings(tokens):
    """Yields the token and the plain text of each heading."""
    for token, inline in zip(tokens, tokens[1:]):
        if token.type == "heading_open":
            yield token, "".join(child.content for child in inline.children if child.type in ("text", "code_inline"))


@functools.cache
def anchors(path):
    """Returns the link targets of a Markdown file."""
    named = re.findall(r'<a id="([^"]+)">', path.read_text(encoding="utf-8"))
    return {heading.attrGet("id") for heading, _ in headings(parse(path))}.union(named)


def table_of_contents(tokens):
    """Returns the headings as a tree, in the form that MkDocs expects."""
    parents = [{"level": 0, "children": []}]
    for heading, title in headings(tokens):
        entry = {"level": int(heading.tag[1]), "id": heading.attrGet("id"), "name": html.escape(title), "children": []}
        while parents[-1]["level"] >= entry["level"]:
            parents.pop()
        parents[-1]["children"].append(entry)
        parents.append(entry)
    return parents[0]["children"]


def resolve(link, page, config, files):
    """Returns the URL of a link on the site, and reports a broken link. Files outside the site are shown on GitHub."""
    parts = urlsplit(link)
    if parts.scheme or parts.netloc:
        return link
    source = DOCS / page.file.src_uri
    target = (source.parent / unquote(parts.path)).resolve() if parts.path else source
    if not target.exists() or not target.is_relative_to(ROOT):
        log.warning("docs/%s links to %s, but the repository has no such file", page.file.src_uri, link)
        return link
    if parts.fragment and target.suffix == ".md" and unquote(parts.fragment) not in anchors(target):
        log.warning("docs/%s links to %s, but that page has no such anchor", page.file.src_uri, link)
    fragment = f"#{parts.fragment}" if parts.fragment else ""
    if target.is_relative_to(DOCS) and (file := files.get_file_from_path(target.relative_to(DOCS).as_posix())):
        return file.url_relative_to(page.file) + fragment
    return repository_url(config, target) + fragment


def repository_url(config, path):
    """Returns the URL of a file or directory on GitHub."""
    return f"{config['repo_url'].rstrip('/')}/blob/main/{path.relative_to(ROOT).as_posix()}"


def render_fence(renderer, tokens, index, options, env):
    """Returns a highlighted code block. The words after the language are for the tests, so readers do not see them."""
    language = tokens[index].info.partition(" ")[0]
    try:
        lexer = get_lexer_by_name(language)
    except ClassNotFound:
        lexer = TextLexer()
    block = pygments.highlight(tokens[index].content, lexer, HtmlFormatter(wrapcode=True))
    if language == "mermaid":
        # Debian has no package of Mermaid, and the site runs no script from another host.
        block += f'<p>This is the text of a diagram. <a href="{env["source"]}">GitHub shows it as a picture.</a></p>\n'
    return block


def render_heading_close(renderer, tokens, index, options, env):
    """Returns the end of a heading, with a link that readers can copy."""
    anchor = tokens[index - 2].attrGet("id")
    return f'<a class="headerlink" href="#{anchor}" title="Link to this section"></a></{tokens[index].tag}>\n'


parser.add_render_rule("fence", render_fence)
parser.add_render_rule("heading_close", render_heading_close)
