import{c as r,d as m,e as p,f as t,g as e}from"./chunk-5C6YX3LA.js";import"./chunk-5XUHCD5L.js";import"./chunk-WHMC3MGD.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
