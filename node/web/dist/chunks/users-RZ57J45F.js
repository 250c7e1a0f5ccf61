import{c as r,d as m,e as p,f as t,g as e}from"./chunk-W2IOVOZ6.js";import"./chunk-KFA3TNJZ.js";import"./chunk-PEXUHILV.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
