import{c as r,d as m,e as p,f as t,g as e}from"./chunk-GVHUNSVP.js";import"./chunk-D4PWABOZ.js";import"./chunk-75UQOYBH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
