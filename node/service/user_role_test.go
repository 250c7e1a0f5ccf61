package service

import "testing"

func TestAUserHasTheRoleThatWasAskedFor(t *testing.T) {
	const viewer = `user.create {"id":"ada","access_role":"viewer"}
		`

	tell(t, map[string]story{
		"from the first commit on": `user.create#1 {"id":"ada","access_role":"viewer"} => {"id":"ada","revision":2,"access_role":null}
			user.create#1 {"id":"ada","access_role":"viewer"} => ={"id":"ada","revision":2}
			user.roles {} => {"roles":{"ada":"viewer"}}`,
		"also if the user exists": viewer + `user.create {"id":"ada","access_role":"viewer"} => ={"id":"ada"}
			user.create {"id":"ada","access_role":"none"} => already_exists id
			user.create {"id":"bob","access_role":"viewer"} => already_exists id`,
		"or nothing is stored": `user.create {"id":"ada","access_role":"boss"} => invalid access_role
			user.create {"id":"ada","access_role":""} => invalid access_role
			user.create {"id":"ada","access_role":null} => invalid access_role
			user.create {"id":"ada","access_role":"viewer","is_superuser":true} => invalid access_role`,
		"a free field does not pose as a role": `user.create {"id":"ada","role":"viewer"} => invalid role
			user.create {"id":"ada","role":"Superuser"} => invalid role
			user.create {"id":"ada","role":"buyer"} => {"role":"buyer"}
			user.update {"id":"ada","role":"viewer"} => invalid role
			user.update {"id":"ada","role":"editor","access_role":"none"} => {"role":"editor"}
			user.update {"id":"ada","role":"editor","first_name":"Ada"} => {"first_name":"Ada"}
			user.roles {} => {"roles":{"ada":"none"}}`,
		"a superuser steps down in one commit": `user.update {"id":"admin","access_role":"viewer","is_superuser":false} => forbidden is_superuser
			user.create {"id":"ada","is_superuser":true}
			user.update {"id":"ada","access_role":"viewer"} => invalid access_role
			ada:user.update {"id":"ada","access_role":"viewer","is_superuser":false}
			user.roles {} => {"roles":{"ada":"viewer"}}
			ada:user.update {"id":"ada","access_role":"editor"} => forbidden`,
		"a deleted user's id needs a confirmation": viewer + `user.delete {"id":"ada"}
			user.create {"id":"ada"} => already_exists restore
			user.create {"id":"ada","restore":"yes"} => invalid restore
			user.create {"id":"ada","restore":true,"access_role":"none"} => {"restore":null}
			user.roles {} => {"roles":{"ada":"none"}}`,
	})
}
