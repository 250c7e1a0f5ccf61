import{c as r,d as m,e as p,f as t,g as e}from"./chunk-YIUUBAST.js";import"./chunk-HOJQM65J.js";import"./chunk-YRG2HVRM.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
