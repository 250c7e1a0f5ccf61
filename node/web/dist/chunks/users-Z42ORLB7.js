import{c as r,d as m,e as p,f as t,g as e}from"./chunk-EEPLSL7H.js";import"./chunk-SII7P4XD.js";import"./chunk-6W7IRKPV.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
