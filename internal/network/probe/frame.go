package probe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net/netip"
)

// bannerV2 is CEPH_BANNER_V2_PREFIX of src/include/msgr.h.
const bannerV2 = "ceph v2\n"

// revision1 is CEPH_MSGR2_FEATURE_REVISION_1 of src/include/msgr.h, the format of frames since Ceph 14.2.11. Like the
// kernel client, probe supports no other.
const revision1 = 1

// Sizes in bytes: preamble_block_t and FRAME_CRC_SIZE of frames_v2.h.
const (
	preambleSize = 32
	crcSize      = 4
	// maxAnswer is larger than any frame that a daemon sends to an unauthenticated client.
	maxAnswer = 64 << 10
)

// Tag is the type of a frame: enum class Tag of frames_v2.h.
type Tag uint8

// The tags of the frames that are exchanged before a client has authenticated.
const (
	TagHello         Tag = 1
	TagAuthRequest   Tag = 2
	TagAuthBadMethod Tag = 3
)

// Features are the msgr v2 feature bits in a banner.
type Features struct {
	Supported, Required uint64
}

// banner returns the banner of msgr v2: ProtocolV2::_banner_exchange.
func banner(f Features) []byte {
	b := []byte(bannerV2)
	b = binary.LittleEndian.AppendUint16(b, 16)
	b = binary.LittleEndian.AppendUint64(b, f.Supported)
	return binary.LittleEndian.AppendUint64(b, f.Required)
}

// readFeatures reads the banner of msgr v2 after its prefix. It returns an error if the daemon is not supported.
func readFeatures(r io.Reader) error {
	var length uint16
	if err := binary.Read(r, binary.LittleEndian, &length); err != nil {
		return fmt.Errorf("read the banner of msgr v2: %w", err)
	}
	// A later release of Ceph may send more bytes than the two known fields.
	b := make([]byte, length)
	if _, err := io.ReadFull(r, b); err != nil {
		return fmt.Errorf("read the banner of msgr v2: %w", err)
	}
	var f Features
	switch _, err := binary.Decode(b, binary.LittleEndian, &f); {
	case err != nil:
		return fmt.Errorf("%w that can be probed: the banner of msgr v2 has %d bytes of features and not 16",
			errNotCeph, length)
	case f.Supported&revision1 == 0:
		return fmt.Errorf("%w that can be probed: msgr 2.1 is not known there: Ceph is older than 14.2.11", errNotCeph)
	case f.Required&^revision1 != 0:
		return fmt.Errorf("%w that can be probed: features of msgr v2 are required that are not known here: %#x",
			errNotCeph, f.Required)
	}
	return nil
}

// readFrame returns the payload of the next frame. Frames before the authentication have one segment: ControlFrame of
// frames_v2.h.
func readFrame(r io.Reader, want Tag) ([]byte, error) {
	preamble := make([]byte, preambleSize)
	if _, err := io.ReadFull(r, preamble); err != nil {
		return nil, err
	}
	tag := Tag(preamble[0])
	segments := preamble[1]
	length := binary.LittleEndian.Uint32(preamble[2:])
	switch {
	case binary.LittleEndian.Uint32(preamble[preambleSize-crcSize:]) != checksum(0, preamble[:preambleSize-crcSize]):
		return nil, fmt.Errorf("%w: the beginning of a frame has a wrong checksum", errNotCeph)
	case segments != 1:
		return nil, fmt.Errorf("%w: a frame has %d segments and not one", errNotCeph, segments)
	case length > maxAnswer:
		return nil, fmt.Errorf("%w: a frame of %d bytes is no answer to a client without a key", errNotCeph, length)
	case tag != want:
		return nil, fmt.Errorf("%w of a known version: it sends a frame with tag %d instead of %d",
			errNotCeph, tag, want)
	}
	body := make([]byte, length+crcSize)
	if _, err := io.ReadFull(r, body); err != nil {
		return nil, err
	}
	payload := body[:length]
	crc := binary.LittleEndian.Uint32(body[length:])
	if crc != checksum(^uint32(0), payload) {
		return nil, fmt.Errorf("%w: a frame has a wrong checksum", errNotCeph)
	}
	return payload, nil
}

// appendFrame writes a frame of one segment: FrameAssembler::asm_crc_rev1.
func appendFrame(b []byte, tag Tag, payload []byte) []byte {
	preamble := make([]byte, preambleSize)
	preamble[0] = byte(tag)
	preamble[1] = 1 // The number of segments.
	//nolint:gosec // The payloads are constant and short.
	binary.LittleEndian.PutUint32(preamble[2:], uint32(len(payload)))
	binary.LittleEndian.PutUint16(preamble[6:], 8) // segment_t::DEFAULT_ALIGNMENT
	binary.LittleEndian.PutUint32(preamble[preambleSize-crcSize:], checksum(0, preamble[:preambleSize-crcSize]))
	b = append(append(b, preamble...), payload...)
	return binary.LittleEndian.AppendUint32(b, checksum(^uint32(0), payload))
}

// checksum computes ceph_crc32c. That is CRC-32C without the inversion that Go applies to the seed and to the result.
func checksum(seed uint32, b []byte) uint32 { return ^crc32.Update(^seed, castagnoli, b) }

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Hello is the first message that each side sends after the banners (HelloFrame in frames_v2.h). It doesn't contain the
// advertised address, which a daemon only sends in SERVER_IDENT, after authentication.
type Hello struct {
	Entity Entity
	Seen   netip.AddrPort
}

// DecodeHello reads the payload of a HELLO frame.
func DecodeHello(b []byte) (Hello, error) {
	if len(b) < 1 {
		return Hello{}, errors.New("a HELLO is empty")
	}
	seen, err := decodeAddress(b[1:])
	if err != nil {
		return Hello{}, fmt.Errorf("read a HELLO: %w", err)
	}
	return Hello{Entity: Entity(b[0]), Seen: seen}, nil
}

func appendHello(b []byte, h Hello) []byte {
	return appendFrame(b, TagHello, appendAddress([]byte{byte(h.Entity)}, h.Seen))
}

// appendAuthRequest encodes an AUTH_REQUEST frame with the given number of padding bytes. No daemon can accept it,
// because its method is CEPH_AUTH_UNKNOWN and it doesn't offer any connection mode. A daemon reads the whole frame,
// answers with AUTH_BAD_METHOD and waits for another request (ProtocolV2::handle_auth_request and _auth_bad_method).
func appendAuthRequest(b []byte, padding int) []byte {
	const method, modes = 0, 0
	payload := binary.LittleEndian.AppendUint32(nil, method)
	payload = binary.LittleEndian.AppendUint32(payload, modes)
	//nolint:gosec // The padding is constant and short.
	payload = binary.LittleEndian.AppendUint32(payload, uint32(padding))
	return appendFrame(b, TagAuthRequest, append(payload, make([]byte, padding)...))
}
