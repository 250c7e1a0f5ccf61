import{c as r,d as m,e as p,f as t,g as e}from"./chunk-KNPKOH4N.js";import"./chunk-KMPLD566.js";import"./chunk-2ZDH4GNJ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
