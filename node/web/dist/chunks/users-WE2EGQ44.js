import{c as r,d as m,e as p,f as t,g as e}from"./chunk-DIDOSOGK.js";import"./chunk-VWIGHVLC.js";import"./chunk-RBXLZIYU.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
