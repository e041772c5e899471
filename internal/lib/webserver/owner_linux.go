package webserver

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

// socketID is struct inet_diag_sockid of sock_diag(7). Its ports and addresses are in the byte order of the network.
type socketID struct {
	SourcePort, DestinationPort [2]byte
	Source, Destination         [16]byte
	Interface                   uint32
	Cookie                      [2]uint32
}

// request is a netlink message with struct inet_diag_req_v2.
type request struct {
	Header                          unix.NlMsghdr
	Family, Protocol, Extensions, _ uint8
	States                          uint32
	ID                              socketID
}

// response is a netlink message with struct inet_diag_msg.
type response struct {
	Header                              unix.NlMsghdr
	Family, State, Timer, Retransmits   uint8
	ID                                  socketID
	Expires, Unread, Unsent, UID, Inode uint32
}

// anyValue matches every state of a socket, and every cookie.
const anyValue = ^uint32(0)

// ownerOf returns the user who owns the TCP socket of this machine that leads from one address to another.
func ownerOf(from, to netip.AddrPort) (uid int, isKnown bool) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return 0, false
	}
	defer unix.Close(fd)
	message, err := binary.Append(nil, binary.NativeEndian, requestFor(from, to))
	if err != nil || unix.Sendto(fd, message, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}) != nil {
		return 0, false
	}
	buffer := make([]byte, 1024)
	n, err := unix.Read(fd, buffer) // the kernel has answered before Sendto returns
	if err != nil {
		return 0, false
	}
	var found response
	_, err = binary.Decode(buffer[:n], binary.NativeEndian, &found)
	return int(found.UID), err == nil && found.Header.Type == unix.SOCK_DIAG_BY_FAMILY
}

func requestFor(from, to netip.AddrPort) request {
	r := request{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: anyValue}
	r.Header = unix.NlMsghdr{Len: uint32(binary.Size(r)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if from.Addr().Unmap().Is4() {
		r.Family = unix.AF_INET
	}
	r.ID.Cookie = [2]uint32{anyValue, anyValue}
	binary.BigEndian.PutUint16(r.ID.SourcePort[:], from.Port())
	binary.BigEndian.PutUint16(r.ID.DestinationPort[:], to.Port())
	copy(r.ID.Source[:], from.Addr().Unmap().AsSlice())
	copy(r.ID.Destination[:], to.Addr().Unmap().AsSlice())
	return r
}
