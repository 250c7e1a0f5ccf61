package localuser

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

const (
	// loopbackIndex is the number of lo in each network namespace. With it, a lookup also finds a socket that is bound to lo.
	loopbackIndex = 1
	// anyBits selects all states, and any cookie.
	anyBits = ^uint32(0)
	// responseBytesMax is more than the description of one socket.
	responseBytesMax = 1024
)

// socketID is inet_diag_sockid of sock_diag(7). Ports and addresses are in network order.
type socketID struct {
	SourcePort, DestinationPort [2]byte
	Source, Destination         [16]byte
	Interface                   uint32
	Cookie                      [2]uint32
}

// diagRequest is a netlink message with inet_diag_req_v2.
type diagRequest struct {
	Header           unix.NlMsghdr
	Family, Protocol uint8
	_                [2]byte
	States           uint32
	ID               socketID
}

// diagResponse is a netlink message with inet_diag_msg.
type diagResponse struct {
	Header     unix.NlMsghdr
	_          [4]byte // family, state and timer
	ID         socketID
	_          [3]uint32 // expiry and queues
	UID, Inode uint32
}

// askKernel looks up the client's socket with sock_diag, which takes microseconds and needs no privileges.
func askKernel(c connection) (socket, error) {
	request := newDiagRequest(c)

	raw, err := exchange(request)
	if err != nil {
		return socket{}, err
	}

	var response diagResponse
	_, err = binary.Decode(raw, binary.NativeEndian, &response)
	if err != nil || response.Header.Type != unix.SOCK_DIAG_BY_FAMILY {
		return socket{}, errNotFound
	}

	// Without such a connection, the kernel describes a listener on the client's port, which may belong to another user.
	if response.ID.DestinationPort != request.ID.DestinationPort {
		return socket{}, errNotFound
	}
	return socket{uid: int(response.UID), inode: uint64(response.Inode)}, nil
}

func newDiagRequest(c connection) diagRequest {
	request := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: anyBits}
	request.Header = unix.NlMsghdr{Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if c.client.Addr().Is4() {
		request.Family = unix.AF_INET
	}

	request.ID = socketID{
		SourcePort: portBytes(c.client), Source: addressBytes(c.client),
		DestinationPort: portBytes(c.server), Destination: addressBytes(c.server),
		Interface: loopbackIndex, Cookie: [2]uint32{anyBits, anyBits},
	}
	return request
}

func portBytes(end netip.AddrPort) (port [2]byte) {
	binary.BigEndian.PutUint16(port[:], end.Port())
	return port
}

func addressBytes(end netip.AddrPort) (address [16]byte) {
	copy(address[:], end.Addr().AsSlice())
	return address
}

// exchange never blocks, because the kernel responds while it receives the request.
func exchange(request diagRequest) ([]byte, error) {
	message, err := binary.Append(nil, binary.NativeEndian, request)
	if err != nil {
		return nil, err
	}

	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return nil, err
	}
	defer unix.Close(fd) //nolint:errcheck // the response was read or is not needed

	err = unix.Sendto(fd, message, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK})
	if err != nil {
		return nil, err
	}

	response := make([]byte, responseBytesMax)
	n, err := unix.Read(fd, response)
	if err != nil {
		return nil, err
	}
	return response[:n], nil
}
