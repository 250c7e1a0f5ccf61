import{c as r,d as m,e as p,f as t,g as e}from"./chunk-HOIGD6J6.js";import"./chunk-2KLW4OLC.js";import"./chunk-UERE5PAB.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
