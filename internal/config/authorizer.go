package config

// authorizerDefs are read by Kafka's standard authorizer and are missing from the broker's own table.
var authorizerDefs = map[string]*def{
	"super.users":                    {name: "super.users", typ: String},
	"allow.everyone.if.no.acl.found": {name: "allow.everyone.if.no.acl.found", typ: Boolean},
}
