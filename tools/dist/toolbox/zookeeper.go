package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
)

// zookeeperTool is zookeeper-server-start. The broker needs no ZooKeeper, but a test may wait until
// all ports of the container are open. The tool closes every connection, so a client fails at once.
func zookeeperTool(args []string, stdout, _ io.Writer) error {
	if len(args) != 1 {
		return errors.New("give the path of a properties file with clientPort")
	}
	values, err := readProperties(args[0])
	if err != nil {
		return err
	}
	port := values["clientPort"]
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return fmt.Errorf("%s: clientPort must be a number from 1 to 65535", args[0])
	}
	listener, err := net.Listen("tcp", ":"+port)
	if err != nil {
		return err
	}
	fmt.Fprintf(stdout, "fakekafka has no ZooKeeper; port %s is open only for tools that wait for it\n", port)
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		conn.Close()
	}
}
