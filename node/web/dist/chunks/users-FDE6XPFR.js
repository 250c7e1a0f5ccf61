import{c as r,d as m,e as p,f as t,g as e}from"./chunk-44KLOGND.js";import"./chunk-FOFPKVXT.js";import"./chunk-JDAUZHSH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
