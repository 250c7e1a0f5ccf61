import{c as r,d as m,e as p,f as t,g as e}from"./chunk-GOXPEGYC.js";import"./chunk-UZ6FWRGY.js";import"./chunk-PZBUULXK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
