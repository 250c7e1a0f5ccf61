import{c as r,d as m,e as p,f as t,g as e}from"./chunk-SGLBJ66D.js";import"./chunk-222FAAGE.js";import"./chunk-OTK5XDYZ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
