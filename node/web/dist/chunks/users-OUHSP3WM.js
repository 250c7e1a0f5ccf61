import{c as r,d as m,e as p,f as t,g as e}from"./chunk-IM37J5YR.js";import"./chunk-7GAR4CQJ.js";import"./chunk-JRBGMBPP.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
