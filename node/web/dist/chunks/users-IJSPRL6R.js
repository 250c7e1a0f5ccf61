import{c as r,d as m,e as p,f as t,g as e}from"./chunk-D77XI23L.js";import"./chunk-JNXNAPPN.js";import"./chunk-4NHERD6F.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
