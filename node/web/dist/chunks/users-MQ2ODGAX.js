import{c as r,d as m,e as p,f as t,g as e}from"./chunk-KVHZZIH2.js";import"./chunk-7AYC4FBW.js";import"./chunk-C2V7LWQH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
