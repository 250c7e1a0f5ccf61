import{c as r,d as m,e as p,f as t,g as e}from"./chunk-JAGYK6RB.js";import"./chunk-J2ZZSSDS.js";import"./chunk-2OCDIZOJ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
