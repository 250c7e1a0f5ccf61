import{c as r,d as m,e as p,f as t,g as e}from"./chunk-TVVMFGUC.js";import"./chunk-W3FF7LSQ.js";import"./chunk-LGMJLG5H.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
