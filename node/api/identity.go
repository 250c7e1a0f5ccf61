package api

// IdentitiesMax bounds the identities that are linked to one user, since each login reads them.
const IdentitiesMax = 20

// IdentityLink is the request of user.identity_link.
type IdentityLink struct {
	ID string `json:"id"` // the id of the user
	// Identity is the code that a refused login shows, or the id of the user that the person's first login has created.
	Identity string `json:"identity,omitzero"`
	// Issuer is the provider's URL, exactly as in --oidc-issuer. With subject, it takes the place of identity.
	Issuer string `json:"issuer,omitzero"`
	// Subject is the claim "sub" of the person. Belfry stores only a hash of it.
	Subject string `json:"subject,omitzero"`
}

// IdentityUnlink is the request of user.identity_unlink.
type IdentityUnlink struct {
	ID       string `json:"id"`       // the id of the user
	Identity string `json:"identity"` // the identity, as user.identity_list shows it
}

// IdentityChange is the response of user.identity_link and user.identity_unlink.
type IdentityChange struct {
	ID       string `json:"id"`       // the id of the user
	Identity string `json:"identity"` // a hash of issuer and subject
	// Note says what is left to do.
	Note string `json:"note,omitzero"`
}

// IdentityList is the request of user.identity_list.
type IdentityList struct {
	ID     string `json:"id,omitzero"` // the id of a user; defaults to all users
	Strong bool   `json:"strong,omitzero"`
}

// Identity is a person's account at a provider of OpenID Connect.
type Identity struct {
	Identity string `json:"identity"` // a hash of issuer and subject
	User     string `json:"user"`     // the id of the user that it logs in as
	Linked   bool   `json:"linked"`   // true if a superuser has linked it, false if its first login has created the user
}

// Identities is the response of user.identity_list.
type Identities struct {
	Identities []Identity `json:"identities"` // the identities, ordered by user
}
