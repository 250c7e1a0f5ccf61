import{c as r,d as m,e as p,f as t,g as e}from"./chunk-LIDUUSH3.js";import"./chunk-M7UWOEFZ.js";import"./chunk-KVK75O2T.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
