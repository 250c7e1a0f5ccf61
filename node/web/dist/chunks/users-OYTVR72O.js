import{c as r,d as m,e as p,f as t,g as e}from"./chunk-CZ2CQMWZ.js";import"./chunk-ESK64IZP.js";import"./chunk-DL3CDUEM.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
