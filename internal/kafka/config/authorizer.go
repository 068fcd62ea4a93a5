package config

// authorizerDefs defines the configs that Kafka's StandardAuthorizer reads. They are not in Kafka's
// table of broker configs.
var authorizerDefs = map[string]*def{
	"super.users":                    {name: "super.users", typ: String},
	"allow.everyone.if.no.acl.found": {name: "allow.everyone.if.no.acl.found", typ: Boolean},
}
