import{c as r,d as m,e as p,f as t,g as e}from"./chunk-CKRNSMSJ.js";import"./chunk-J7MPGRE5.js";import"./chunk-CQBIY2R4.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
