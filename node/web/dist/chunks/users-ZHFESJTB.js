import{c as r,d as m,e as p,f as t,g as e}from"./chunk-XJOVFQ2T.js";import"./chunk-YIR643UM.js";import"./chunk-5FCTGZXI.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
