import{c as r,d as m,e as p,f as t,g as e}from"./chunk-CYJAPP5B.js";import"./chunk-K6DT4RUK.js";import"./chunk-F6VXSKIC.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
