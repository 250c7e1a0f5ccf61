import{c as r,d as m,e as p,f as t,g as e}from"./chunk-R3M6A3VY.js";import"./chunk-NTXZO5UE.js";import"./chunk-6MCEFXNS.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
