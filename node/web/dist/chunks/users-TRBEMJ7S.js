import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ZAKBQINY.js";import"./chunk-VAYLHDW5.js";import"./chunk-APM343L2.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
