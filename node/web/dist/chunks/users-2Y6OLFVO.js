import{c as r,d as m,e as p,f as t,g as e}from"./chunk-N4WPGBTB.js";import"./chunk-VMTH2GCY.js";import"./chunk-2X7SSNKD.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
