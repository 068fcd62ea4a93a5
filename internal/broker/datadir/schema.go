package datadir

// The table and JSON names in this file and in schema_log.go are part of the stored format. Never
// rename or reinterpret one. internal/broker/datadir/FORMAT.md has the rules for adding one.

// The tables that describe the cluster.
const (
	Clusters    Table[Cluster]           = "cluster"     // one entry, with the key ""
	Topics      Table[Topic]             = "topics"      // by topic ID in hex
	Configs     Table[map[string]string] = "configs"     // by "TYPE/NAME"
	Features    Table[int16]             = "features"    // by name
	Quotas      Table[Quota]             = "quotas"      // keys are opaque
	Credentials Table[Credential]        = "credentials" // keys are opaque
	Tokens      Table[Token]             = "tokens"      // by token ID
	ACLs        Table[ACL]               = "acls"        // keys are opaque
	Authorities Table[Authority]         = "authority"   // one entry, with the key ""

	// These hold what the options gave and a client then deleted. Their keys are opaque.
	DeletedACLs        Table[ACL]          = "deleted_acls"
	DeletedCredentials Table[CredentialID] = "deleted_credentials"
)

// Cluster holds the cluster's identity and clock.
type Cluster struct {
	ID         string `json:"id"`
	Starts     int64  `json:"starts"`
	SkippedNs  int64  `json:"skipped_ns,omitempty"`     // how far the clock is ahead of wall-clock time
	ManualTime int64  `json:"manual_time_ns,omitempty"` // the last reading of a manual clock
}

// Topic is a topic without its records.
type Topic struct {
	Name       string            `json:"name"`
	Configs    map[string]string `json:"configs,omitempty"`
	Partitions []Partition       `json:"partitions"`
	// StaleOffsets means that the topic's stored offsets, if any, belong to a deleted topic.
	StaleOffsets bool `json:"stale_offsets,omitempty"`
}

// Partition is the placement of a partition.
type Partition struct {
	Leader   int32   `json:"leader"`
	Epoch    int32   `json:"epoch"`
	Replicas []int32 `json:"replicas"`
	Adding   []int32 `json:"adding,omitempty"`
	Removing []int32 `json:"removing,omitempty"`
}

// Quota holds the client quotas of one entity.
type Quota struct {
	Entity map[string]*string `json:"entity"` // names by entity type; null is the default entity
	Values map[string]string  `json:"values"` // as text, because JSON has no infinity
}

// Credential is a SCRAM credential.
type Credential struct {
	User       string `json:"user"`
	Mechanism  int8   `json:"mechanism"`
	Iterations int32  `json:"iterations"`
	Salt       []byte `json:"salt"`
	StoredKey  []byte `json:"stored_key"`
	ServerKey  []byte `json:"server_key"`
}

// CredentialID identifies a SCRAM credential.
type CredentialID struct {
	User      string `json:"user"`
	Mechanism int8   `json:"mechanism"`
}

// Token is a delegation token without its secret.
type Token struct {
	Owner     string   `json:"owner"`
	Requester string   `json:"requester"`
	Renewers  []string `json:"renewers,omitempty"`
	Issued    int64    `json:"issued_ms"`
	Expires   int64    `json:"expires_ms"`
	Max       int64    `json:"max_ms"`
}

// Authority is the generated CA.
type Authority struct {
	PEM string `json:"pem"` // its key and certificate
}

// ACL is an ACL binding, with the codes of Kafka's protocol.
type ACL struct {
	ResourceType int8   `json:"resource_type"`
	ResourceName string `json:"resource_name"`
	PatternType  int8   `json:"pattern_type"`
	Principal    string `json:"principal"`
	Host         string `json:"host"`
	Operation    int8   `json:"operation"`
	Permission   int8   `json:"permission"`
}
