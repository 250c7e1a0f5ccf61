import{c as r,d as m,e as p,f as t,g as e}from"./chunk-HM7Y4YDP.js";import"./chunk-ISR3AFIJ.js";import"./chunk-RIOMAAHJ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
