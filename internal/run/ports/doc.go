// Package ports chooses the TCP ports of all servers in a program, and holds ports whose listeners
// have closed.
//
// Clients outlive servers. A client that a test has not closed keeps dialing its address, and
// kafka-go's default transport caches the topics of an address until the program ends. A new server
// on an old port would get those clients. [Listen] prevents that within one program. [Keeper] and
// [Reserve] also keep other programs off a port.
package ports
