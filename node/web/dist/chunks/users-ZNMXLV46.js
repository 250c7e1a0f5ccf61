import{c as r,d as m,e as p,f as t,g as e}from"./chunk-FISB6W6T.js";import"./chunk-DKIKXXZF.js";import"./chunk-SQCN5RSN.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
